package ledger

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"syscall"

	bolt "go.etcd.io/bbolt"
)

// mmapSize reserves address space, not memory. If the file outgrew it, a commit
// would have to wait for all read transactions, such as a snapshot's.
const mmapSize = min(256<<30, math.MaxInt/4)

// releasePages removes the file's pages from the resident memory, which would
// otherwise count every page that was ever read. They stay in the page cache.
func releasePages(tx *bolt.Tx) {
	_, _, _ = syscall.Syscall(syscall.SYS_MADVISE, tx.DB().Info().Data, uintptr(tx.Size()), syscall.MADV_DONTNEED) // only advice
}

// syncDirectory makes the creation or renaming of a file durable.
func syncDirectory(file string) error {
	dir, err := os.Open(filepath.Dir(file))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
