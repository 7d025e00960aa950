package bench

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// order is a row of a shop's export.
type order struct {
	customer int
	at       time.Time
	id       string // "" in an export without IDs
}

// ordersByTime returns a shop's orders, oldest first. There is one every five minutes, or more if they
// would not fit into five years. A few of the 7,500 customers buy often.
func ordersByTime(count int) []order {
	const (
		customers = 10_007 // a prime, so that the stride reaches every number below it
		stride    = 7_919
	)
	end := time.Date(2026, time.January, 1, 0, 0, 7, 0, time.UTC)
	apart := min(5*time.Minute, 5*365*24*time.Hour/time.Duration(max(1, count))).Truncate(time.Second)
	orders := make([]order, count)
	for i := range orders {
		drawn := i % customers * stride % customers
		orders[i] = order{
			customer: 100 + drawn*drawn/customers, // squaring favours the low numbers
			at:       end.Add(time.Duration(i-count) * apart),
		}
	}
	return orders
}

// ordersByCustomer returns the same orders as ordersByTime, with each customer's orders together.
func ordersByCustomer(count int) []order {
	orders := ordersByTime(count)
	slices.SortStableFunc(orders, func(a, b order) int { return cmp.Compare(a.customer, b.customer) })
	return orders
}

// ordersOfOneCustomer returns orders that all belong to the same customer, oldest first.
func ordersOfOneCustomer(count int) []order {
	orders := ordersByTime(count)
	for i := range orders {
		orders[i].customer = 4711
	}
	return orders
}

// withIDs gives each order a number.
func withIDs(orders []order) []order {
	for i := range orders {
		orders[i].id = fmt.Sprintf("order-%d", 100_000+i)
	}
	return orders
}

// exportOf returns the orders as CSV, in the form that `mir events send` reads without flags.
func exportOf(orders []order) []byte {
	export := []byte("userExternalId,eventType,occurredAt")
	if orders[0].id != "" {
		export = append(export, ",eventExternalId"...)
	}
	for _, o := range orders {
		export = fmt.Appendf(export, "\nc%d,transaction.completed,%s", o.customer, o.at.Format(time.RFC3339))
		if o.id != "" {
			export = fmt.Appendf(export, ",%s", o.id)
		}
	}
	return append(export, '\n')
}
