package hotkey

// VerifyPlainly is Verify on the plain path, whatever the processor has.
func (b *Batch) VerifyPlainly() [BatchSize]bool {
	computePlainly(b.withShape(nil, largeShape))
	computePlainly(b.withShape(nil, smallShape))
	return b.finish()
}
