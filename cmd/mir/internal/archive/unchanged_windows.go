package archive

// changeTime returns 0, because a file's ordinary attributes on Windows include no such time.
func changeTime(string) (int64, error) { return 0, nil }
