package etcdsnapshot

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/replicated"
)

// The subdirectory with etcd's files before, during and after Adopt.
const (
	etcdDir      = "member"
	importingDir = "member.importing"
	importedDir  = "member.imported"
)

// AdoptedOrigin begins the origin of a data directory that Adopt has converted.
const AdoptedOrigin = "etcdutl-"

// ErrUsed means that etcd may have run on a data directory. Its database may
// then lack entries of its log, and differ from those of other members.
var ErrUsed = errors.New("the directory is not fresh from etcdutl snapshot restore")

// Member is a member of the cluster that etcdutl has restored.
type Member struct {
	ID       uint64   `json:"id"`
	Name     string   `json:"name"`
	PeerURLs []string `json:"peerURLs"`
}

// findEtcd returns the subdirectory of dir with etcd's files, or "".
func findEtcd(dir string) string {
	for _, name := range []string{etcdDir, importingDir} {
		// A file of that name is the one with which package server keeps etcd out.
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil && info.IsDir() {
			return name
		}
	}
	return ""
}

func databaseIn(dir, sub string) string { return filepath.Join(dir, sub, "snap", "db") }

// RestoredMembers returns the members that "etcdutl snapshot restore" has stored
// in a data directory, in the same order on each of them. It returns none if the
// directory has no files of etcd.
func RestoredMembers(dir string) (members []Member, err error) {
	sub := findEtcd(dir)
	if sub == "" {
		return nil, nil
	}
	db := source{path: databaseIn(dir, sub)}
	var values map[string][]byte
	err = guarded(func() (err error) {
		values, err = db.table(metaBucket)
		return errors.Join(err, db.each(memberBucket, nil, func(_, value []byte) error {
			members = append(members, Member{})
			return json.Unmarshal(value, &members[len(members)-1])
		}))
	})
	// etcdutl writes one entry for each member, in term 1. Any leader has a later term.
	if err != nil || len(members) == 0 || !bytes.Equal(values["term"], bigEndian(1)) || !bytes.Equal(values["consistent_index"], bigEndian(uint64(len(members)))) {
		if fileerr.CauseOf(err) != fileerr.Other {
			return nil, err // files that were not read may be unused
		}
		return nil, errors.Join(ErrUsed, err)
	}
	return members, nil
}

// Adopt converts node.Dir in place, if RestoredMembers accepts it. It keeps etcd's
// files under another name. After an error or a crash it can be called again.
func Adopt(ctx context.Context, node replicated.Config) (Summary, error) {
	if err := renameIn(node.Dir, findEtcd(node.Dir), importingDir); err != nil {
		return Summary{}, err
	}
	summary, err := adopt(ctx, node)
	if err != nil {
		return summary, errors.Join(err, renameIn(node.Dir, importingDir, etcdDir))
	}
	return summary, renameIn(node.Dir, importingDir, importedDir)
}

// CheckAdopted must precede each start on a directory with a node's data. It
// completes an Adopt that has crashed before its last step, so that the old files
// are never imported again. It fails if the node would ignore a new restore.
func CheckAdopted(dir string) error {
	if findEtcd(dir) == importingDir {
		return renameIn(dir, importingDir, importedDir)
	}
	if members, _ := RestoredMembers(dir); len(members) > 0 { // an error means other files
		return fmt.Errorf("the data directory %s has both a member's data and, in the subdirectory %s, a restore of etcdutl: "+
			"to use the restore, move everything else away; otherwise remove that subdirectory", dir, etcdDir)
	}
	return nil
}

func adopt(ctx context.Context, node replicated.Config) (Summary, error) {
	im := newImporter(ctx, databaseIn(node.Dir, importingDir), node)
	defer im.close()
	if err := im.read(Options{SkipHashCheck: true}); err != nil { // etcdutl has checked and removed the hash
		return Summary{}, err
	}
	// The members' files differ in their pages, so only the content identifies them.
	hash := sha256.New()
	im.head.Origin = AdoptedOrigin
	if _, err := im.WriteTo(hash); err != nil {
		return Summary{}, fmt.Errorf("%s: %w", im.path, err)
	}
	im.head.Origin += fmt.Sprintf("%.16x", hash.Sum(nil))
	return im.create(node, im.head.Origin) // the flags of etcdutl have chosen the revision
}

// renameIn renames an entry of dir durably.
func renameIn(dir, from, to string) error {
	folder, err := disk.OS(dir)
	if err != nil || from == to {
		return err
	}
	return errors.Join(os.Rename(filepath.Join(dir, from), filepath.Join(dir, to)), folder.Sync())
}
