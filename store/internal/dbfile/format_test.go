package dbfile_test

import (
	"errors"
	"path/filepath"
	"testing"
	"time"

	"mirnode/store/internal/dbfile"
	"mirnode/store/kv"
)

func TestUpgradeGoesOnAfterAFailedStep(t *testing.T) {
	db, err := kv.OpenBolt(filepath.Join(t.TempDir(), "file"), time.Second)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	file, created, failure := &dbfile.File{DB: db}, 0, errors.New("the disk is full")
	create := func(tx kv.Tx) error {
		created++
		_, err := tx.CreateBucket(dbfile.MetaBucket)
		return err
	}
	for i, attempt := range []struct {
		steps []dbfile.Step
		want  error
	}{
		{[]dbfile.Step{create, func(kv.Tx) error { return failure }}, failure},
		{[]dbfile.Step{create, func(kv.Tx) error { return nil }}, nil},
		{[]dbfile.Step{create}, dbfile.ErrNewerFormat},
	} {
		if err := file.Upgrade(dbfile.Format{First: 3, Steps: attempt.steps}); !errors.Is(err, attempt.want) || created != 1 {
			t.Errorf("attempt %d: got %v, want %v; the first step ran %d times", i, err, attempt.want, created)
		}
	}
}
