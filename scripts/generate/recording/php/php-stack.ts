/** Two or three PHP-FPM instances with PostgreSQL and Redis, behind Apache httpd. The Laravel application is in `app/`. */

import type { Stack } from "../harness/stack.js";
import { drawShopRequest } from "../shop/requests.js";
import { APPLICATION_FAULTS } from "./application-faults.js";
import { CHANGES } from "./changes.js";
import { type PhpSystem, startPhpSystem } from "./php-system.js";
import { POSTGRES_BIN } from "./postgres.js";
import { STORAGE_FAULTS } from "./storage-faults.js";

export const phpStack: Stack<PhpSystem> = {
  programs: [
    { file: "apache2", debianPackage: "apache2-bin" },
    { file: "php-fpm8.2", debianPackage: "php8.2-fpm" },
    { file: "/etc/php/8.2/mods-available/curl.ini", debianPackage: "php8.2-curl" },
    { file: "/etc/php/8.2/mods-available/pdo_pgsql.ini", debianPackage: "php8.2-pgsql" },
    { file: "/etc/php/8.2/mods-available/redis.ini", debianPackage: "php8.2-redis" },
    { file: "/usr/share/php/Illuminate/autoload.php", debianPackage: "php-laravel-framework" },
    { file: "/usr/share/php/GuzzleHttp/autoload.php", debianPackage: "php-guzzlehttp-guzzle" },
    { file: `${POSTGRES_BIN}/postgres`, debianPackage: "postgresql-15" },
    { file: "redis-server", debianPackage: "redis-server" },
  ],
  start: startPhpSystem,
  drawRequest: drawShopRequest,
  faults: [...STORAGE_FAULTS, ...APPLICATION_FAULTS],
  changes: CHANGES,
};
