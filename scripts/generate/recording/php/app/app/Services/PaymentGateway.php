<?php

namespace App\Services;

use Illuminate\Support\Facades\Http;

class PaymentGateway
{
    private const TIMEOUT_SECONDS = 5;

    /** Returns the ID of the charge, or null if the card was declined. */
    public function charge(int $amountCents): ?string
    {
        $response = Http::timeout(self::TIMEOUT_SECONDS)->post(config('app.payment_url'), ['amount' => $amountCents]);

        return $response->status() === 402 ? null : $response->throw()->json('id');
    }
}
