/** The traffic of a small web shop. Every stack implements these routes. */

import type { SeededRandom } from "../../../../src/base/seeded-random.js";
import { drawOne } from "../harness/draw.js";
import type { Request } from "../harness/stack.js";

export const PRODUCT_COUNT = 200;

const SEARCH_TERMS = ["mug", "lamp", "blue", "chair", "gift+card", "1"];
const MISSING_PATHS = ["/favicon.ico", "/robots.txt", "/wp-login.php", "/.env", "/apple-touch-icon.png", "/sale/2024"];

const get = (path: string): Request => ({ method: "GET", path });
const post = (path: string, body: object): Request => ({ method: "POST", path, body });
const productId = (random: SeededRandom): number => random.between(1, PRODUCT_COUNT);
const lineItem = (random: SeededRandom): object => ({ productId: productId(random), quantity: random.between(1, 3) });

function login(random: SeededRandom): Request {
  const password = random.chance(0.2) ? "mistyped" : "correct";
  return post("/login", { email: `user${random.between(1, 50)}@example.com`, password });
}

/** Each kind of request, with its share in percent. */
const MIX: readonly (readonly [number, (random: SeededRandom) => Request])[] = [
  [12, () => get("/")],
  // A few of these products do not exist.
  [28, (random) => get(`/products/${random.between(1, PRODUCT_COUNT + 8)}`)],
  // An old bug fails on one product in ten, whose review has no author.
  [7, (random) => get(`/products/${productId(random)}/reviews`)],
  [12, (random) => get(`/search?q=${drawOne(random, SEARCH_TERMS)}`)],
  [10, (random) => post("/cart", lineItem(random))],
  [11, (random) => post("/orders", lineItem(random))],
  [5, login],
  // This report takes one to two seconds.
  [2, () => get("/reports/sales")],
  [9, () => get("/static/app.css")],
  [4, (random) => get(drawOne(random, MISSING_PATHS))],
];

const WEIGHTED = MIX.flatMap(([percent, draw]) => Array.from({ length: percent }, () => draw));

export function drawShopRequest(random: SeededRandom): Request {
  return drawOne(random, WEIGHTED)(random);
}
