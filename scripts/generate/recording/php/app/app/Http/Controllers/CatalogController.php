<?php

namespace App\Http\Controllers;

use Illuminate\Http\Request;
use Illuminate\Support\Collection;
use Illuminate\Support\Facades\Cache;
use Illuminate\Support\Facades\DB;

class CatalogController
{
    private const MAX_RESULTS = 20;
    private const CACHE_SECONDS = 30;

    public function index(): Collection
    {
        $load = fn () => DB::table('products')->orderBy('id')->limit(12)->get();

        return Cache::remember('featured', self::CACHE_SECONDS, $load)->map($this->present(...));
    }

    public function show(int $id): array
    {
        $load = fn () => DB::table('products')->find($id, ['id', 'name', 'description', 'price_cents']);
        $product = Cache::remember("product:$id", self::CACHE_SECONDS, $load) ?? abort(404);

        return $this->present($product) + ['description' => $product->description];
    }

    /** Throws on a review without an author. This is the old bug that appears in every recording. */
    public function reviews(int $id): Collection
    {
        $reviews = DB::table('reviews')->where('product_id', $id)->get();

        return $reviews->map(fn (object $review) => [$this->firstName($review->author), $review->body]);
    }

    public function search(Request $request): array
    {
        $query = DB::table('products')->where('name', 'like', '%' . $request->query('q') . '%');
        $products = $query->limit(self::MAX_RESULTS)->get()->map($this->present(...));

        return array_replace(array_fill(0, self::MAX_RESULTS, null), $products->all());
    }

    public function sales(): array
    {
        return DB::select('SELECT sum(total_cents) AS total, pg_sleep(1 + random()) FROM orders');
    }

    private function present(object $product): array
    {
        return ['id' => $product->id, 'name' => $product->name, 'price' => $product->price_cents / 100];
    }

    private function firstName(string $name): string
    {
        return explode(' ', $name)[0];
    }
}
