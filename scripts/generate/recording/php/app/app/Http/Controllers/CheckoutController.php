<?php

namespace App\Http\Controllers;

use App\Services\PaymentGateway;
use Illuminate\Http\Request;
use Illuminate\Http\Response;
use Illuminate\Support\Facades\DB;
use Illuminate\Support\Facades\File;
use Illuminate\Support\Facades\Log;
use Illuminate\Support\Facades\Redis;

class CheckoutController
{
    public function login(Request $request): Response
    {
        if ($request->input('password') !== 'correct') {
            Log::warning('Login failed', ['email' => $request->input('email')]);

            return new Response('', 401);
        }

        return new Response('', 204);
    }

    public function addToCart(Request $request): Response
    {
        Redis::hincrby('cart:' . $request->ip(), $request->input('productId'), $request->input('quantity'));

        return new Response('', 201);
    }

    public function placeOrder(Request $request, PaymentGateway $payments): Response
    {
        $product = DB::table('products')->find($request->input('productId'));
        $order = ['product_id' => $product->id, 'total_cents' => $product->price_cents * $request->input('quantity')];

        $chargeId = $payments->charge($order['total_cents']);
        if ($chargeId === null) {
            Log::warning('Card declined', $order);

            return new Response('', 402);
        }

        $id = DB::table('orders')->insertGetId($order + ['charge_id' => $chargeId]);
        File::put(config('app.invoice_path') . "/$id.json", json_encode($order));
        Log::info('Order placed', ['order_id' => $id] + $order);

        return new Response(['id' => $id], 201);
    }
}
