// Proposes what the columns of a list mean, and recognises the exports of well-known products. See table.js.

/** Each entry lists alternative names, best first, in the form that plainName returns. */
const knownExports = [
  {
    product: "Shopify",
    signature: ["financialstatus", "lineitemname lineitemquantity fulfillmentstatus"],
    user: "customerid email",
    time: "paidat createdat",
    choices: ["financialstatus"],
  },
  {
    product: "WooCommerce",
    signature: [
      "orderid ordernumber",
      "orderdate datepaidgmt datecreatedgmt",
      "billingemail email(billing) customeruser customeruserid",
    ],
    user: "customerid customeruserid customeruser billingemail email(billing)",
    time: "datepaidgmt paiddate datecreatedgmt orderdate",
    choices: ["status orderstatus"],
  },
  {
    product: "Stripe",
    signature: ["createddate(utc) created(utc)", "amountrefunded captured sellermessage"],
    user: "customerid customeremail",
    time: "createddate(utc) created(utc)",
    choices: ["status"],
  },
  {
    product: "PayPal",
    signature: ["fromemailaddress", "transactionid", "date"],
    user: "fromemailaddress",
    time: "date",
    choices: ["status", "type description", "balanceimpact"],
  },
  {
    product: "PayPal",
    signature: ["absenderemailadresse", "transaktionscode", "datum"],
    user: "absenderemailadresse",
    time: "datum",
    choices: ["status", "typ beschreibung", "auswirkungaufguthaben"],
  },
  {
    product: "PayPal",
    signature: ["adresseemaildel'expéditeur del'adresseemail de", "numérodetransaction", "date"],
    user: "adresseemaildel'expéditeur del'adresseemail de",
    time: "date",
    choices: ["état etat", "type description", "impactsurlesolde"],
  },
  {
    product: "PayPal",
    signature: ["correoelectrónicodelremitente", "id.detransacción", "fecha"],
    user: "correoelectrónicodelremitente",
    time: "fecha",
    choices: ["estado", "tipo descripción", "repercusionesenelsaldo"],
  },
  {
    product: "Square",
    signature: ["grosssales", "timezone", "date"],
    user: "customerid customerreferenceid",
    time: "date",
    choices: ["transactionstatus", "eventtype"],
  },
  {
    product: "Magento",
    signature: ["purchasedate", "purchasepoint grandtotal(base) billtoname"],
    user: "customerid customeremail",
    time: "purchasedate",
    choices: ["status"],
  },
];

/** Returns a column's name in lower case and without separators. @param {string} name */
export const plainName = (name) => name.toLowerCase().replace(/[ _-]/g, "").replaceAll("’", "'");

/** Matches the end of names such as "Total incl. tax" and "Order Total (- Refund)". */
const qualifier = /(\(-|[ _(](in[ck]l|ex[ck]l|including|excluding|with|without|after|before|less|minus)([ _.]|\b)).*/;

/** Returns the words of a column's name in lower case, without those that only qualify it. @param {string} name */
export function words(name) {
  const spaced = name.replace(/(\p{Ll})(\p{Lu})/gu, "$1 $2").toLowerCase();
  return spaced
    .replace(qualifier, "")
    .replace(/\P{L}+/gu, " ")
    .trim();
}

/** Matches the stems of the words for cancelling, refunding and disputing. */
export const undone = new RegExp(
  String.raw`cancel|refund|disput|chargeback|voided|storn|erstatt|rückzahl|annul|\banul|rembours|litige|reembols|` +
    String.raw`\breturned\b|^(is )?returns?$|retourn[ié]|` +
    "rimbors|terugbeta|zwrot|возврат|отмен|キャンセル|返金|取消|退款|취소|환불",
);

/**
 * Returns the positions of the columns that a list probably means, with -1 for none. `choices` are
 * the columns that decide what a row means, such as its status.
 * @param {string[]} names
 */
export function proposeColumns(names) {
  const plain = names.map(plainName);
  /** @param {string} alternatives */
  const find = (alternatives) => plain.indexOf(alternatives.split(" ").find((name) => plain.includes(name)) ?? " ");
  const id = find("eventexternalid"); // any other name may be that of something else, such as a concert
  const known = knownExports.find(({ signature }) => signature.every((alternatives) => find(alternatives) >= 0));
  if (known) {
    const choices = known.choices.map(find).filter((column) => column >= 0);
    return { product: known.product, user: find(known.user), time: find(known.time), type: -1, id, choices };
  }
  /** @param {RegExp} pattern */
  const all = (pattern) => plain.flatMap((name, column) => (pattern.test(name) ? [column] : []));
  /** @param {RegExp} pattern */
  const only = (pattern) => (all(pattern).length === 1 ? all(pattern)[0] : -1);
  const main = all(
    /^(financial|payment|order|transaction|zahlungs|bestell)?statu[st]$|^(order|payment|transaction)state$/,
  );
  return {
    product: "",
    user: only(/^(user|userid|userexternalid|externaluserid)$/),
    time: only(/^(time|timestamp|occurredat)$/),
    type: only(/^(event|(event|claim)?type)$/),
    id,
    choices: [...main, ...all(/statu[st]/)].slice(0, 1),
  };
}

/** Returns the column that has the orders' numbers by its name, or -1. @param {string[]} names */
export const orderColumn = (names) =>
  names.findIndex((name) => /^(order(id|number|no\.?|#)?|bestell(ung|nummer|nr\.?))$/.test(plainName(name)));

/** Returns the column with the time of day that belongs to a date, or -1. @param {string[]} names @param {number} date */
export function clockColumn(names, date) {
  const plain = names.map(plainName);
  for (const [day, clock] of [
    ["date", "time"],
    ["datum", "uhrzeit"],
    ["datum", "zeit"],
    ["date", "heure"],
    ["fecha", "hora"],
  ]) {
    const column = plain[date]?.includes(day) ? plain.indexOf(plain[date].replace(day, clock)) : -1;
    if (column >= 0) return column;
  }
  return -1;
}
