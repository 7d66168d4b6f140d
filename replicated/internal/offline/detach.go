package offline

import (
	"errors"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/roster"
	"github.com/tenet-go/tenet/internal/warnings"
)

// Detach implements replicated.Detach.
func Detach(c Config, copyOf, cluster string) error {
	// All that can refuse the copy precedes the first write. An unfinished directory
	// has passed this check before, or the host refuses it.
	if err := checkSurvives(c); err != nil && !errors.Is(err, host.ErrUnfinished) {
		return err
	}
	config := host.Config{Cluster: cluster, Dir: c.Dir, Folder: c.Folder, Logger: c.Logger}
	return host.Detach(private.Key{}, config, copyOf, func(h *host.Host, dir disk.Folder) error {
		if err := roster.Forget(dir); err != nil {
			return err
		}
		d := &Directory{Host: h, logger: warnings.Logger(c.Logger)}
		if err := d.readWithAny(c); err != nil {
			return err
		}
		// A log that an interrupted call has rewritten stays as it is.
		records, err := d.survive(nil)
		if err != nil {
			return err
		}
		return d.rewrite(records)
	})
}

// checkSurvives returns an error unless a stopped node has the data to continue alone.
func checkSurvives(c Config) error {
	d, err := Open(c)
	if err != nil {
		return err
	}
	_, err = d.planRecovery(nil)
	return errors.Join(err, d.Close())
}
