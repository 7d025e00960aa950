// Package damage describes what is damaged in a node's data, for the parts that have to say so.
package damage

// Mark is what a store knows about its damage at one moment. The zero value means that it has
// never found any.
//
// An answer takes one mark before it reads the store, and another afterwards. It may lack a record
// if the first mark shows damage, or if Found has changed in between.
type Mark struct {
	Found  uint64 // how often new damage has been found since the store was opened
	Claims bool   // a claim is damaged
	Others bool   // something is damaged that is not known to be a claim
}
