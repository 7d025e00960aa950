package restore

// Compact rewrites this process's file without its outdated lines. Call it when those have something that
// must not stay on disk, such as a secret under a former master key. A failure is a [Journal.Fault].
func (j *Journal) Compact() {
	if j == nil {
		return
	}
	j.writing.Lock()
	defer j.writing.Unlock()
	j.file.appendable = false
	j.writeFile(nil)
}
