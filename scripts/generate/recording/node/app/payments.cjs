const TIMEOUT_MS = 5_000;

/**
 * @param {number} amountCents
 * @returns {Promise<string | undefined>} the ID of the charge, or undefined if the card was declined
 */
async function charge(amountCents) {
  const response = await fetch(process.env.PAYMENT_URL, {
    method: "POST",
    body: JSON.stringify({ amountCents }),
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  const body = await response.json();
  if (response.ok || response.status === 402) return body.id;
  throw new Error(`Payment API responded with ${response.status}: ${body.error}`);
}

exports.charge = charge;
