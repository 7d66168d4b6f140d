package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/kv/server/internal/etcdsnapshot"
	"github.com/tenet-go/tenet/replicated"
)

// adoptRestored converts the data directory if "etcdutl snapshot restore" has
// created it. As in etcd, the members are those that etcdutl was given.
func (e *etcdFlags) adoptRestored(ctx context.Context) error {
	members, err := etcdsnapshot.RestoredMembers(e.dir())
	if fileerr.CauseOf(err) != fileerr.Other {
		return fmt.Errorf("read etcd's files in --data-dir %s: %w", e.dir(), fileerr.Explain(err))
	}
	if err != nil {
		return errors.Join(e.holdsEtcdData(), err)
	} else if len(members) == 0 {
		return nil
	}
	restored := bootstrap{dataDir: e.dir()}
	for _, m := range members {
		restored.token += fmt.Sprintf("%x ", m.ID) // etcdutl derives the IDs from its token
		for _, url := range m.PeerURLs {
			restored.initialCluster += m.Name + "=" + url + ","
		}
		if m.Name == e.name || len(members) == 1 {
			restored.name = m.Name
		}
	}
	if restored.name == "" {
		return fmt.Errorf("--name is %q, expected one of the members restored in %s: %s", e.name, e.dir(), strings.TrimSuffix(restored.initialCluster, ","))
	}
	node, err := restored.nodeConfig()
	if err != nil {
		return err
	}
	node.Logger = e.config.Node.Logger
	summary, err := etcdsnapshot.Adopt(ctx, node)
	if err != nil {
		return fmt.Errorf("import etcd's files in --data-dir %s: %w", e.dir(), fileerr.Explain(err))
	}
	node.Logger.Info("imported what etcdutl has restored; the subdirectory member.imported can be deleted", "revision", summary.Revision, "keys", summary.Keys)
	return nil
}

// forcedFile holds a forcing, from a start with --force-new-cluster until the next
// start without it.
const forcedFile = "FORCED-NEW-CLUSTER"

// forcing is the progress of --force-new-cluster.
type forcing struct {
	// Origin is that of the old cluster. A recovery replaces it before the log.
	Origin string `json:"origin"`
	Done   bool   `json:"done"`
}

func readForcing(dir disk.Folder) (f forcing, found bool, _ error) {
	text, err := metafile.ReadPlain(dir, forcedFile)
	if errors.Is(err, fs.ErrNotExist) {
		return f, false, nil
	} else if err != nil {
		return f, false, err
	}
	err = json.Unmarshal(text, &f)
	return f, true, err
}

func (f forcing) write(dir disk.Folder) error {
	text, _ := json.Marshal(f) // it has only a string and a boolean
	return errors.Join(metafile.WritePlain(dir, forcedFile, text), dir.Sync())
}

// forceNewCluster makes this member the only one, if the flag is newly set. A flag
// that stays in a unit file must not split off the members that were added since.
func (e *etcdFlags) forceNewCluster() error {
	identity, hasData, err := e.readIdentity()
	if err != nil {
		return err
	}
	if e.forceNew && !hasData {
		return fmt.Errorf("it needs a member's data, but --data-dir %s has none: check the path, or remove the flag", e.dir())
	}
	dir, err := disk.OS(e.dir())
	if err != nil {
		return err
	}
	path := filepath.Join(e.dir(), forcedFile)
	last, begun, err := readForcing(dir)
	switch {
	case fileerr.CauseOf(err) != fileerr.Other:
		return fileerr.Explain(err)
	case err != nil:
		return fmt.Errorf(`read %s: %w: run "tenet node unblock --dir DIR corrupt", and set the flag only to force a new cluster now`, path, err)
	case e.forceNew && last.Done:
		e.ignore("--force-new-cluster", "it took effect at an earlier start: remove the flag; to force a new cluster again, start once without it")
		return nil
	case e.forceNew && begun:
		return e.recoverAlone(dir, last)
	case e.forceNew:
		return e.recoverAlone(dir, forcing{Origin: identity.Origin})
	case begun && !last.Done && last.Origin != identity.Origin:
		return errors.New("an earlier start with this flag was interrupted: start with it once more")
	case begun:
		return errors.Join(metafile.RemovePlain(dir, forcedFile), dir.Sync())
	}
	return nil
}

// recoverAlone can be repeated after a crash, because it needs no other survivor
// and the log of the one group is replaced atomically.
func (e *etcdFlags) recoverAlone(dir disk.Folder, f forcing) error {
	if err := f.write(dir); err != nil {
		return err
	}
	logger := e.config.Node.Logger
	if err := replicated.Recover(replicated.Config{Folder: dir, Logger: logger}); err != nil {
		return err
	}
	logger.Warn("--force-new-cluster has removed all other members: writes that only they had are lost")
	f.Done = true
	return f.write(dir)
}
