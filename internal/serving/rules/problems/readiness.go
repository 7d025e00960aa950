package problems

import (
	"slices"
	"strings"

	"mirnode/client"
)

// Some checks of /readyz have several findings, which a status tells apart only by these sentences. The node
// uses the same constants, and the command may be of another release, so they must not change.
const (
	SaysReadOnly    = "the store is read-only"
	SaysDamaged     = "the store has found damage"
	SaysLogInFailed = "the database takes no writes, because the node's log-in has failed"
	SaysNoLease     = "the database takes no writes, because the table lease has lost its row: " +
		"/manual/guides/run-on-postgresql#the-lease-is-missing"
	SaysKeyRevoked     = "the node's key has been revoked, so peers no longer accept it: /manual/guides/runbooks#a-stolen-key"
	SaysPublishInvalid = "a file in the publish setting is invalid, so requests for its mir.json are answered with 503"
)

const (
	seeOutput = "The node's output has more. If you installed the package, run: journalctl -e -u mirnode"

	// MasterKeyRemedy says what to do about a master key that is missing.
	MasterKeyRemedy = "Put the master key back and restart the node, or follow the steps at " +
		"/manual/guides/manage-accounts#if-the-master-key-is-lost-or-leaked"
)

// checks finds the troubles that the checks of /readyz report.
func (f *finder) checks() {
	f.missingData()
	for _, check := range f.Checks {
		if check.OK && check.Detail == "" {
			continue
		}
		name, remedy := f.diagnose(check)
		if name == "" {
			continue
		}
		message, overdue := check.Detail, false
		if m := &f.Machine; m.WriteError != "" && (name == Database || name == ReadOnly) {
			if !strings.HasSuffix(message, m.WriteError) {
				message += ": " + m.WriteError // /readyz is public, so the check leaves that out
			}
			overdue = m.WritesStalled
		}
		// Empty data also causes a review, which is listed at once. The advice to mount the disk has to come first.
		if log := f.Node.Log; check.Name == "log" && f.Machine.Restore != nil && log != nil && log.Size == 0 {
			overdue = true
		}
		f.note(trouble{Problem: New(name, message, remedy), subject: check.Name, blocks: !check.OK, overdue: overdue})
	}
}

func (f *finder) missingData() {
	if which := f.Machine.MissingData; which != "" {
		f.add(DataMissing, "files that the node has open are no longer in data_dir, so it is read-only: "+which,
			"Do not restart the node yet, because it may hold the only copy. First run: mir backup DIR",
			"Then move the files back, or restore that backup: /manual/guides/back-up-and-restore#the-data-is-missing")
	}
}

// diagnose returns the problem and the remedy for a check that fails or warns. The name is "" if the check needs no
// attention, or if another rule reports the trouble.
func (f *finder) diagnose(check client.Check) (name, remedy string) {
	switch check.Name {
	case "database":
		if check.Detail == SaysLogInFailed {
			return Database, "Check the user and the password in store.url or its passfile, and the server's " +
				"pg_hba.conf. The node reads a passfile again by itself. After changing store.url, restart the node."
		}
		if check.Detail == SaysNoLease {
			return Database, "Insert the row again with the statement on that page. The node then recovers by itself."
		}
		return Database, "Check that the database is running, has room and is not read-only. The node then " +
			"recovers by itself."
	case "store":
		return f.diagnoseStore(check)
	case "resolver":
		if f.isMirror() {
			return Resolver, "Check that you are online and past any log-in page, and that outgoing port 53 is open. " +
				"Otherwise start the mirror with another --resolver."
		}
		return Resolver, "Restart it (systemctl restart unbound), check that outgoing port 53 is open, or correct " +
			"discovery.resolvers."
	case "clock":
		return Clock, "Synchronise this machine's clock with `timedatectl set-ntp true`. If it is right already, " +
			"tell the other operator."
	case "key":
		return diagnoseKey(check)
	case "accounts":
		return MasterKey, MasterKeyRemedy
	case "audit":
		return AccessLog, seeOutput
	case "files":
		return Damage, f.damageRemedy("Rows of the access log, feed events or webhooks may be lost, but no " +
			"claims or statements. Ask the owners of webhooks to check theirs. Then move the damaged copy out of data_dir.")
	case "witnesses":
		return WitnessAlarm, "Follow the steps at /manual/guides/add-witnesses#when-a-witness-raises-an-alarm"
	case "readers":
		return ProcessDiffers, "Give all processes the same peers.quorum and blocklist, and restart them."
	}
	switch {
	case check.Name == "log" && f.fails("clock"): // it only repeats that check
		return "", ""
	case !check.OK && check.Name == "coverage":
		return NotReady, "The mirror's output shows its progress, and what it is waiting for."
	case !check.OK:
		return NotReady, "The manual lists the usual causes: /manual/guides/troubleshoot#a-node-needs-attention"
	case check.Name == "signed_file":
		return SignedFile, "Let the node's user write to that file and its folder, and restart the node."
	case slices.Contains([]string{"coverage", "certificate", "issuers"}, check.Name):
		return "", ""
	}
	return Other, seeOutput
}

func (f *finder) diagnoseStore(check client.Check) (name, remedy string) {
	switch {
	case f.Machine.WriteBug: // another rule reports it
		return "", ""
	case check.Detail == SaysReadOnly:
		return ReadOnly, "Check the disk or the database. The node writes again as soon as it can, but needs a " +
			"restart if you have to mount the disk again. " + seeOutput
	case f.reportsDamage(check):
		return "", ""
	}
	return NotReady, seeOutput
}

func diagnoseKey(check client.Check) (name, remedy string) {
	switch check.Detail {
	case SaysKeyRevoked:
		return KeyRevoked, "Replace the key, and start the next log."
	case SaysPublishInvalid:
		return PublishInvalid, "To see the mistake, run `mir node --check --config FILE` with the node's settings, " +
			"which the package keeps in /etc/mirnode/node.yaml."
	}
	return KeyUnpublished, "To see what to publish, run: mir setup"
}

// check returns the result of a check of /readyz. A check that the node lacks has passed.
func (f *finder) check(name string) client.Check {
	for _, check := range f.Checks {
		if check.Name == name {
			return check
		}
	}
	return client.Check{OK: true}
}

func (f *finder) fails(name string) bool { return !f.check(name).OK }

func (f *finder) isMirror() bool { return f.Coverage != nil && f.Coverage.Coverage.MirrorOf != "" }
