const mysql = require("mysql2/promise");

exports.pool = mysql.createPool({
  host: "127.0.0.1",
  port: Number(process.env.DB_PORT),
  user: "shop",
  password: process.env.DB_PASSWORD,
  database: "shop",
  connectionLimit: 10,
});
