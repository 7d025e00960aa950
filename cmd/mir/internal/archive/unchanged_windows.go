package archive

// changeTime returns 0, because a file's ordinary attributes on Windows include no such time.
func changeTime(string) (int64, error) { return 0, nil }

// inodeOf returns 0, because a file's ordinary attributes on Windows include no such number.
func inodeOf(string) uint64 { return 0 }
