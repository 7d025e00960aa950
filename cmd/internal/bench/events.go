package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// The stores that Options.Stores can name.
const (
	StoreFiles    = "files"
	StorePostgres = "postgres"
)

const (
	// loyalCustomerRows is the most events that the shape with one customer has.
	loyalCustomerRows = 5_000
)

// exportShape is one kind of export, with the shop that sends it.
type exportShape struct {
	name       string
	visibility string
	orders     []order
	earlier    []order // the orders that the shop has sent at two earlier domains
	// baseline replaces the orders for the other build, because earlier releases refuse IDs. It may be nil.
	baseline []order
}

// exportShapes returns the shapes of a size. Only the smallest size has them all, which keeps a run
// short.
func exportShapes(rows int, smallest bool) []exportShape {
	shapes := []exportShape{
		{name: "by time", visibility: privateEvents, orders: ordersByTime(rows)},
		{name: "with IDs", visibility: privateEvents, orders: withIDs(ordersByTime(rows)), baseline: ordersByTime(rows)},
		{name: "by customer", visibility: privateEvents, orders: ordersByCustomer(rows)},
	}
	if !smallest {
		return shapes
	}
	loyal := ordersOfOneCustomer(min(rows, loyalCustomerRows))
	twice := ordersByTime(2 * rows)
	return append(shapes,
		exportShape{name: "of one customer", visibility: privateEvents, orders: loyal},
		exportShape{name: "at a third domain", visibility: privateEvents, orders: twice[rows:], earlier: twice[:rows]},
		exportShape{name: "by time", visibility: publicEvents, orders: ordersByTime(rows)},
	)
}

// benchEvents measures what a shop's export costs a node, when its rows are new and when they are
// known.
func benchEvents(ctx context.Context, w *suite) ([]Measurement, error) {
	return w.onEachStore(func(store string) (all []Measurement, _ error) {
		for _, rows := range w.Rows {
			for _, shape := range exportShapes(rows, rows == slices.Min(w.Rows)) {
				measured, err := w.compareExport(ctx, store, shape)
				if err != nil {
					return nil, err
				}
				all = append(all, measured...)
			}
			measured, err := w.measureImport(ctx, store, rows)
			if err != nil {
				return nil, fmt.Errorf("an import of %d rows on %s: %w", rows, store, err)
			}
			all = append(all, measured...)
		}
		return all, nil
	})
}

// onEachStore checks Options.Rows and Options.Stores, and measures on each store that is available.
func (w *suite) onEachStore(measure func(store string) ([]Measurement, error)) (all []Measurement, _ error) {
	if len(w.Rows) == 0 || slices.Min(w.Rows) < 1 {
		return nil, errors.New("an export needs at least one row: check --rows")
	}
	for _, store := range w.Stores {
		if store != StoreFiles && store != StorePostgres {
			return nil, fmt.Errorf("there is no store %q: choose %s or %s", store, StoreFiles, StorePostgres)
		}
	}
	for _, store := range w.Stores {
		if store == StorePostgres && w.Database == "" {
			w.print("  PostgreSQL is left out: it needs --store-url")
			continue
		}
		measured, err := measure(store)
		if err != nil {
			return nil, err
		}
		all = append(all, measured...)
	}
	return all, nil
}

// compareExport sends an export to a node of each build, one after the other.
func (w *suite) compareExport(ctx context.Context, store string, shape exportShape) ([]Measurement, error) {
	storeName := store
	if store == StorePostgres {
		storeName = "PostgreSQL"
	}
	title := fmt.Sprintf("%s, %d %s events %s", storeName, len(shape.orders), shape.visibility, shape.name)
	w.print("  %s", title)
	var sides [][]Measurement
	for _, b := range w.givenBuilds() {
		costs, err := w.sendExport(ctx, b, store, shape)
		if err != nil {
			return nil, fmt.Errorf("%s, at %s: %w", title, b.name, err)
		}
		side := costs.measurements(shape)
		for i := range side {
			side[i].Name = title + ": " + side[i].Name
		}
		sides = append(sides, side)
	}
	return w.beside(sides), nil
}

// exportCosts are the costs of an export's first and second send, and of repeating the orders of
// the earlier domains, if there are any.
type exportCosts struct{ fresh, known, earlier sendCost }

// sendExport sends an export twice to a new node.
func (w *suite) sendExport(ctx context.Context, b build, store string, shape exportShape) (c exportCosts, err error) {
	if shape.baseline != nil && b != w.builds()[0] {
		shape.orders = shape.baseline
	}
	s, err := w.openShop(ctx, b, store, shape.visibility)
	if err != nil {
		return c, err
	}
	defer func() { err = errors.Join(err, s.close()) }()
	if err := sendAtEarlierDomains(ctx, s, shape.earlier); err != nil {
		return c, err
	}
	if c.fresh, err = s.sendStoring(ctx, shape.orders, len(shape.orders)); err != nil {
		return c, err
	}
	if c.known, err = s.sendStoring(ctx, shape.orders, 0); err != nil || len(shape.earlier) == 0 {
		return c, err
	}
	if b == w.builds()[0] {
		c.earlier, err = s.sendStoring(ctx, shape.earlier, 0)
	} else { // another build may store these events again
		c.earlier, err = s.send(ctx, shape.earlier)
	}
	return c, err
}

// sendAtEarlierDomains sends the orders in two halves, and moves to a new domain after each.
func sendAtEarlierDomains(ctx context.Context, s *shop, orders []order) error {
	domains := []string{"second.example.com", "third.example.com"}
	for half := range slices.Chunk(orders, len(orders)/2+1) {
		if _, err := s.sendStoring(ctx, half, len(half)); err != nil {
			return err
		}
		if err := s.moveTo(ctx, domains[0]); err != nil {
			return err
		}
		domains = domains[1:]
	}
	return nil
}

// measurements leaves out the processor times where the system does not report them. Public events
// get no figure for the disk, because their index may still be in memory.
func (c exportCosts) measurements(shape exportShape) (all []Measurement) {
	add := func(name string, value float64, unit string) {
		all = append(all, Measurement{Name: name, Value: value, Unit: unit})
	}
	if c.fresh.busy > 0 {
		add("processor time for a new row", c.fresh.microsecondsEach(), "µs")
		add("processor time for a known row", c.known.microsecondsEach(), "µs")
		add("a known row's share of a new one", c.known.busy.Seconds()/c.fresh.busy.Seconds(), "×")
	}
	if c.earlier.busy > 0 {
		add("processor time for a row known from an earlier domain", c.earlier.microsecondsEach(), "µs")
	}
	add("new rows", c.fresh.rate(), "/s")
	add("known rows", c.known.rate(), "/s")
	if shape.visibility == privateEvents {
		add("disk for an event", float64(c.fresh.bytes)/float64(c.fresh.rows), "bytes")
	}
	return all
}

func (c sendCost) microsecondsEach() float64 {
	return float64(c.busy) / float64(time.Microsecond) / float64(c.rows)
}

func (c sendCost) rate() float64 { return float64(c.rows) / c.took.Seconds() }
