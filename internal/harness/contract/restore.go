package contract

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
)

// demandBackup returns a backup, or nil if the service has none.
func (t *trial) demandBackup(promise service.Promise) (backup *service.Backup) {
	if t.work.Backup != nil {
		t.insist(promise, "take a backup", func(ctx context.Context, c *service.Client) (err error) {
			backup, err = t.work.Backup(ctx, c)
			return err
		})
	}
	return backup
}

// restore takes a backup amid calls and tasks, loses all nodes, and restores the
// backup on new ones with the same configuration. Their first starts are interrupted.
// The programs outside live on.
func (t *trial) restore() {
	t.begin()
	t.fill(1<<10<<t.Rand().IntN(7), 512)
	t.administer()
	t.Go(t.administer)
	if t.burst(); t.oneIn(2) {
		t.inflict(t.victim(), slow)
		t.burst()
	}
	backup := t.demandBackup(service.Operable)
	if t.heal(); backup == nil {
		return
	}
	t.Sleep(t.Jitter(2 * time.Second))
	t.pause()
	t.tell("restore", "all nodes are lost, and a backup is restored")
	for _, n := range t.members {
		t.powerOff(n)
		n.disk, n.database = t.newDisk(), t.newDisk()
	}
	backup.Rewind()
	for _, n := range t.members {
		t.demand(service.Operable, "a backup can be restored", t.tool(n, backup.Prepare))
	}
	first := t.members[0]
	if backup.LastFile != "" && t.oneIn(2) {
		t.Logf("the last step of the restore will fail once at %v", first)
		first.excused = true
		first.drive.refused.Store(&backup.LastFile)
	}
	interruptions := t.Rand().IntN(4)
	t.Together(len(t.members), func(i int) {
		for range t.Rand().IntN(interruptions + 1) {
			t.falseStart(t.members[i])
		}
		t.start(t.members[i])
	})
	t.demandRunning(service.Operable)
	first.excused = false
	t.demandHealth()
	for _, p := range t.outside {
		t.demandAnswer(p.client)
	}
	t.reconnect()
	t.paused = false
	t.demandService(service.Operable)
}

// demandAnswer demands that a client of a lost cluster is served or refused.
func (t *trial) demandAnswer(c *service.Client) {
	for _, p := range t.work.Probes() {
		t.demand(service.Operable, "a client of a lost cluster is served or refused", t.run.Within(failoverBound, func() error {
			if err := t.probe(c, p); errors.Is(err, context.DeadlineExceeded) {
				return fmt.Errorf("for %v at %s, %w", failoverBound, c.Name, err)
			}
			return nil
		}))
	}
}
