const { Router } = require("express");
const { pool } = require("./database.cjs");
const { logger } = require("./logger.cjs");
const payments = require("./payments.cjs");

const checkout = Router();

checkout.post("/login", (request, response) => {
  const { email, password } = request.body;
  const isValid = password === "correct";
  if (!isValid) logger.warn("Login failed", { email });
  response.sendStatus(isValid ? 204 : 401);
});

checkout.post("/cart", async (request, response) => {
  const { productId, quantity } = request.body;
  await pool.query("INSERT INTO cart_items (product_id, quantity) VALUES (?, ?)", [productId, quantity]);
  response.sendStatus(201);
});

checkout.post("/orders", async (request, response) => {
  const { productId, quantity } = request.body;
  const [[product]] = await pool.query("SELECT price_cents FROM products WHERE id = ?", [productId]);
  const totalCents = product.price_cents * quantity;
  await pool.query("UPDATE products SET stock = stock - ? WHERE id = ?", [quantity, productId]);

  const chargeId = await payments.charge(totalCents);
  if (chargeId === undefined) {
    logger.warn("Card declined", { productId, totalCents });
    response.sendStatus(402);
    return;
  }

  const sql = "INSERT INTO orders (product_id, total_cents, charge_id) VALUES (?, ?, ?)";
  const [{ insertId }] = await pool.query(sql, [productId, totalCents, chargeId]);
  logger.info("Order placed", { orderId: insertId, totalCents });
  response.status(201).json({ id: insertId });
});

exports.checkout = checkout;
