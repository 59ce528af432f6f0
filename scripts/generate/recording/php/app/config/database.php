<?php

return [
    'default' => 'pgsql',
    'connections' => [
        'pgsql' => [
            'driver' => 'pgsql',
            'host' => '127.0.0.1',
            'port' => env('DB_PORT'),
            'database' => 'shop',
            'username' => 'shop',
            'password' => env('DB_PASSWORD'),
            'charset' => 'utf8',
        ],
    ],
    'redis' => [
        'client' => 'phpredis',
        'default' => ['host' => '127.0.0.1', 'port' => env('REDIS_PORT')],
    ],
];
