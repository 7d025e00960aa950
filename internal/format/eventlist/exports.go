package eventlist

import (
	"slices"
	"strings"
)

// export describes the export of a well-known product. Each list of names holds alternatives, best
// first, in the form that plainName returns.
type export struct {
	product   string
	signature [][]string // the export has one name from each of these
	user      []string
	timestamp []string
	// choices are the columns that decide what a row means. The first of them is the status.
	choices [][]string
	// paid is the usual status of a completed purchase.
	paid string
	// refunded are the folded statuses that mean a refund only in this product.
	refunded []string
}

var exports = []export{
	{
		product:   "Shopify",
		signature: [][]string{{"financialstatus"}, {"lineitemname", "lineitemquantity", "fulfillmentstatus"}},
		user:      []string{"customerid", "email"},
		timestamp: []string{"paidat", "createdat"},
		choices:   [][]string{{"financialstatus"}},
		paid:      "paid",
	},
	{
		product: "WooCommerce",
		signature: [][]string{{"orderid", "ordernumber"}, {"orderdate", "datepaidgmt", "datecreatedgmt"},
			{"billingemail", "email(billing)", "customeruser", "customeruserid"}},
		user:      []string{"customerid", "customeruserid", "customeruser", "billingemail", "email(billing)"},
		timestamp: []string{"datepaidgmt", "paiddate", "datecreatedgmt", "orderdate"},
		choices:   [][]string{{"status", "orderstatus"}},
		paid:      "completed",
	},
	{
		product:   "Stripe",
		signature: [][]string{{"createddate(utc)", "created(utc)"}, {"amountrefunded", "captured", "sellermessage"}},
		user:      []string{"customerid", "customeremail"},
		timestamp: []string{"createddate(utc)", "created(utc)"},
		choices:   [][]string{{"status"}},
		paid:      "Paid",
	},
	{
		product:   "PayPal",
		signature: [][]string{{"fromemailaddress"}, {"transactionid"}, {"date"}},
		user:      []string{"fromemailaddress"},
		timestamp: []string{"date"},
		choices:   [][]string{{"status"}, {"type", "description"}, {"balanceimpact"}},
		paid:      "Completed",
	},
	{
		product:   "PayPal",
		signature: [][]string{{"absenderemailadresse"}, {"transaktionscode"}, {"datum"}},
		user:      []string{"absenderemailadresse"},
		timestamp: []string{"datum"},
		choices:   [][]string{{"status"}, {"typ", "beschreibung"}, {"auswirkungaufguthaben"}},
		paid:      "Abgeschlossen",
	},
	{
		product:   "PayPal",
		signature: [][]string{{"adresseemaildel'expéditeur", "del'adresseemail", "de"}, {"numérodetransaction"}, {"date"}},
		user:      []string{"adresseemaildel'expéditeur", "del'adresseemail", "de"},
		timestamp: []string{"date"},
		choices:   [][]string{{"état", "etat"}, {"type", "description"}, {"impactsurlesolde"}},
		paid:      "Terminé",
	},
	{
		product:   "PayPal",
		signature: [][]string{{"correoelectrónicodelremitente"}, {"id.detransacción"}, {"fecha"}},
		user:      []string{"correoelectrónicodelremitente"},
		timestamp: []string{"fecha"},
		choices:   [][]string{{"estado"}, {"tipo", "descripción"}, {"repercusionesenelsaldo"}},
		paid:      "Completado",
	},
	{
		product:   "Square",
		signature: [][]string{{"grosssales"}, {"timezone"}, {"date"}},
		user:      []string{"customerid", "customerreferenceid"},
		timestamp: []string{"date"},
		choices:   [][]string{{"transactionstatus"}, {"eventtype"}},
		paid:      "Complete",
	},
	{
		product:   "Magento",
		signature: [][]string{{"purchasedate"}, {"purchasepoint", "grandtotal(base)", "billtoname"}},
		user:      []string{"customerid", "customeremail"},
		timestamp: []string{"purchasedate"},
		choices:   [][]string{{"status"}},
		paid:      "Complete",
		refunded:  []string{"closed"},
	},
}

// recognise returns the export that has these plain names, or nil.
func recognise(plain []string) *export {
	for i := range exports {
		if !slices.ContainsFunc(exports[i].signature, func(names []string) bool { return findAny(plain, names) < 0 }) {
			return &exports[i]
		}
	}
	return nil
}

// findAny returns the position of the first of the wanted names that a list has, or -1.
func findAny(plain, wanted []string) int {
	for _, name := range wanted {
		if i := slices.Index(plain, name); i >= 0 {
			return i
		}
	}
	return -1
}

// proposal returns the options with which a recognised export is usually read, as a hint.
func (c *Columns) proposal() string {
	var columns []string
	if i := findAny(c.plain, c.export.user); i >= 0 {
		columns = append(columns, RoleUser+"="+c.names[i])
	} else {
		columns = append(columns, RoleUser+"=NAME")
	}
	columns = append(columns, RoleTimestamp+"=NAME")
	if i := findAny(c.plain, c.export.timestamp); i >= 0 {
		columns[1] = RoleTimestamp + "=" + c.names[i]
	}
	choice := "--type transaction.completed"
	if c.status >= 0 {
		choice = "--status " + argument(c.export.paid+"=transaction.completed")
	}
	return "This looks like an export from " + c.export.product + ". Check that the user is the ID that you use for " +
		"all other events, and try: --columns " + argument(columns...) + " " + choice
}

var nameSeparators = strings.NewReplacer(" ", "", "_", "", "-", "", "’", "'")

// plainName returns a column's name in lower case and without separators.
func plainName(name string) string { return nameSeparators.Replace(strings.ToLower(trimName(name))) }

func trimName(name string) string { return strings.Trim(name, " \t\r\n\"\u00a0\ufeff") }
