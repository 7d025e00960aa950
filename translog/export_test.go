package translog

// FullFrontier returns the frontier of the largest tree.
func FullFrontier() *Frontier { return &Frontier{size: MaxSize} }
