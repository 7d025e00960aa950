// Package node assembles a node from its settings, its parts and its listeners.
//
// # Running a node
//
// [Load] takes the settings from defaults, a YAML file, MIR_* variables and flags, in this order.
// To set them in code instead, see [Config].
//
//	config, err := node.Load(node.Sources{File: "node.yaml", Environ: os.Environ()})
//	if err != nil {
//		return err
//	}
//	n, err := node.New(ctx, config, slog.Default())
//	if err != nil {
//		return err
//	}
//	return n.Run(ctx)
//
// [New] opens everything, and [Node.Run] serves until its context ends. It then stops in order: it
// accepts no new connections, waits for running requests until a deadline, and closes the store last.
//
// # Inside a node
//
// A [Node] is a set of listeners in front of a backend. On files, the backend is one set of parts
// that package view runs: the store, discovery, the verifier, the services above them, and the API.
// parts.go lists them. With store.url, the backend is one of several processes that share a database
// (process.go).
//
// # The states of a process
//
// The process that holds the database's lease is the leader, and the others are followers. A role
// (role.go) is a set of parts that was opened for one epoch of the lease, or for following. A process
// never converts a role. It opens another, so a new leader reads everything from the database and
// trusts no cache from before its epoch. The listeners stay open meanwhile. A follower's role that is
// replaced by a leader's is retired first: it writes nothing more, but answers readers until the new
// role has opened its log and built its index.
//
//	state      the open role
//	opening    none yet
//	following  a follower's, and the process does not hold the lease
//	leading    the leader's, for the epoch that the process holds
//	outdated   one that no longer fits the lease, and is about to be closed or retired
//	failed     none, because the last attempt to open one failed
//
//	from                to                  when
//	opening, failed     following, leading  the role has been opened
//	opening             failed              the role cannot be opened; the process tries again
//	following           outdated            the process takes the lease, which had expired
//	leading             outdated            the process finds that it has lost the lease
//	outdated            opening             at the next beat
//	following, leading  opening             the store finds that its memory does not fit the database
//
// Every process answers claims, readers and probes itself, and forwards other requests unless it holds
// the lease (forward.go). It also forwards readers while none of its roles can give the leader's
// answer. leading.go and following.go keep those answers the same.
//
// # The loops of a process
//
// Five loops run up to five times a second. They are separate because each can take long, and must
// not hold up the others:
//
//   - The lease loop renews, reads or takes the lease. A renewal is a commit, so it waits for as
//     long as the database's standby is away.
//   - The role loop catches up with the database, and replaces an outdated role. Opening the store
//     can take longer than the lease lasts.
//   - The replication loop checks that commits are safe. It only reads, so it can report a missing
//     standby while a renewal waits.
//   - The errand loop repeats at the leader the look-ups that would make it check a domain.
//   - The contact loop checks that a follower can reach the leader.
//
// # What keeps a failover safe
//
// A process learns late that it has lost the lease, so safety never depends on its state:
//
//   - Each write of a leader's role carries the role's epoch, and the database refuses an old one.
//   - Before each request that only the leader may answer, the role asks the database whether its
//     epoch still holds. Before it answers a reader, it asks if another process has written since.
//   - A follower appends only after it has seen the leader renew the lease with an open log, the
//     same shared settings and nearly the same time (sharing.go).
//   - A process carries the newest checkpoint that it saw from role to role, and signs nothing on a
//     database that lacks it.
package node
