/** Stack traces whose type is not simply the last name before the frames, each with that type. */

const JVM = "\n\tat com.shop.Cart.save(Cart.java:12)";
const DOTNET = "\n   at Shop.Cart.Save() in /src/Cart.cs:line 12";
const NODE = "\n    at find (/srv/shop/shop.js:12:9)";
const PHP = " in /srv/shop/shop.php:12\nStack trace:\n#0 /srv/shop/index.php(3): find()\n#1 {main}";

export const AMBIGUOUS_HEADINGS: readonly (readonly [text: string, type: string | null])[] = [
  [`failed\njava.io.IOException: rejected\nValidationError: no name${JVM}`, "java.io.IOException"],
  [`failed\ncom.shop.OutOfStock: rejected\nValidationError: no name\nsee the manual${JVM}`, "com.shop.OutOfStock"],
  [`cannot save java.io.IOException: rejected\nValidationError: no name${JVM}`, "java.io.IOException"],
  [`failed\nSystem.IO.IOException: rejected\nValidationError: no name${DOTNET}`, "System.IO.IOException"],
  [`failed\nCartException: no package${JVM}`, "CartException"],
  [`failed\nSystem.Exception: outer\n ---> CartException: no namespace${DOTNET}`, "CartException"],
  [`NotFound: no user 7${NODE}`, "NotFound"],
  [`request failed: Forbidden: no user 7${NODE}`, "Forbidden"],
  [`in UserService: NotFound: no user 7${NODE}`, "NotFound"],
  [`got NotFound: User: 7${NODE}`, "NotFound"],
  [`failed\nNotFound: no user\nwith the ID 7${NODE}`, "NotFound"],
  [`failed\nForbidden${NODE}`, "Forbidden"],
  [`failed with NotFound${NODE}`, "NotFound"],
  [`App.ERROR: Shop\\OutOfStock: no stock${PHP}`, "Shop\\OutOfStock"],
  [`failed: yii\\web\\Gone: no stock\nof lamps${PHP}`, "yii\\web\\Gone"],
  [`failed: OutOfStock${PHP}`, "OutOfStock"],
  [`failed\nException${PHP}`, "Exception"],
  [`here is a Trace: checkout${NODE}`, null],
  [`called\nTrace${NODE}`, null],
  [`(node:7) MaxListenersExceededWarning: Possible memory leak${NODE}`, null],
  [`slow query from\nCallSite:${NODE}`, null],
  [`slow query in Berlin${NODE}`, null],
];
