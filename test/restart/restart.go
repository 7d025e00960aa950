// Package restart tests that a restart changes no answer.
//
// The test plays a story with every kind of record at two whole nodes, the home and its peer. It counts
// the home's writes to each of its stores. Then it plays the story again and again, and stops the home
// before or after one of those writes, cleanly or abruptly, or at one of the reads of its start. Once
// things have settled, the home, the peer and a latecomer must answer as in the uninterrupted story.
//
// Three things make one such point cheap:
//
//   - The nodes run in virtual time, in internal/testkit/bubble.
//   - The story has chapters, and a point plays only its own, on a copy of the nodes' data.
//   - An abrupt stop needs no process, because the bubble imitates kill -9.
//
// The story waits while the home is away, so it does not cover what changes in DNS during that time.
//
// story_test.go has the chapters, and answers_test.go says what is compared. The name of a failing
// subtest is its point, which -run selects if -every-point is set. Goroutines take their turns freely,
// so a number does not always mean the same write: repeat the point with -count.
package restart
