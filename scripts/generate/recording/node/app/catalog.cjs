const { Router } = require("express");
const { pool } = require("./database.cjs");

const catalog = Router();

/** @param {{ id: number, name: string, price_cents: number }} product */
function presentProduct(product) {
  return { id: product.id, name: product.name, price: product.price_cents / 100 };
}

/**
 * Throws on a review without an author. This is the old bug that appears in every recording.
 * @param {{ author: string, body: string }} review
 */
function presentReview(review) {
  return { firstName: review.author.split(" ")[0], body: review.body };
}

catalog.get("/", async (_request, response) => {
  const [products] = await pool.query("SELECT id, name, price_cents FROM products ORDER BY id LIMIT 12");
  response.json(products.map(presentProduct));
});

catalog.get("/products/:id", async (request, response) => {
  const sql = "SELECT id, name, description, price_cents FROM products WHERE id = ?";
  const [[product]] = await pool.query(sql, [request.params.id]);
  if (product) response.json({ ...presentProduct(product), description: product.description });
  else response.status(404).json({ error: "Product not found" });
});

catalog.get("/products/:id/reviews", async (request, response) => {
  const [reviews] = await pool.query("SELECT author, body FROM reviews WHERE product_id = ?", [request.params.id]);
  response.json(reviews.map(presentReview));
});

catalog.get("/search", async (request, response) => {
  const term = String(request.query.q);
  const sql = "SELECT id, name, price_cents FROM products WHERE name LIKE ? LIMIT 20";
  const [products] = await pool.query(sql, [`%${term}%`]);
  response.json(products.map(presentProduct));
});

catalog.get("/reports/sales", async (_request, response) => {
  const [[sales]] = await pool.query("SELECT SUM(total_cents) AS total, SLEEP(1 + RAND()) FROM orders");
  response.json({ total: sales.total });
});

exports.catalog = catalog;
