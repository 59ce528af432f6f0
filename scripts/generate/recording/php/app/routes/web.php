<?php

use App\Http\Controllers\CatalogController;
use App\Http\Controllers\CheckoutController;
use Illuminate\Support\Facades\Route;

Route::get('/', [CatalogController::class, 'index']);
Route::get('/products/{id}', [CatalogController::class, 'show']);
Route::get('/products/{id}/reviews', [CatalogController::class, 'reviews']);
Route::get('/search', [CatalogController::class, 'search']);
Route::get('/reports/sales', [CatalogController::class, 'sales']);
Route::post('/login', [CheckoutController::class, 'login']);
Route::post('/cart', [CheckoutController::class, 'addToCart']);
Route::post('/orders', [CheckoutController::class, 'placeOrder']);
