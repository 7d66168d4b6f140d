package coordinator_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"os"
	"path/filepath"

	"github.com/tenet-go/tenet/twopc/coordinator"
)

// spool is a resource that publishes files. A branch is a file that moves from the
// subdirectory work through prepared to published. To survive a power loss, it
// would also have to sync the file and the directories.
type spool string

func (s spool) path(stage, branch string) string { return filepath.Join(string(s), stage, branch) }

func (s spool) Prepare(_ context.Context, branch string) error {
	return os.Rename(s.path("work", branch), s.path("prepared", branch))
}

func (s spool) Commit(_ context.Context, branch string) error {
	if _, err := os.Stat(s.path("prepared", branch)); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return os.Rename(s.path("prepared", branch), s.path("published", branch))
}

func (s spool) Abort(_ context.Context, branch string) error {
	return errors.Join(os.RemoveAll(s.path("work", branch)), os.RemoveAll(s.path("prepared", branch)))
}

func (s spool) Recover(context.Context) (branches []string, err error) {
	files, err := os.ReadDir(s.path("prepared", ""))
	for _, file := range files {
		branches = append(branches, file.Name())
	}
	return branches, err
}

// An order publishes both an invoice and a shipping label, or neither.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "shop")
	check(err)
	defer func() { check(os.RemoveAll(dir)) }()
	invoices, labels := spool(filepath.Join(dir, "invoices")), spool(filepath.Join(dir, "labels"))
	for _, stage := range []string{"work", "prepared", "published"} {
		check(errors.Join(os.MkdirAll(invoices.path(stage, ""), 0o700), os.MkdirAll(labels.path(stage, ""), 0o700)))
	}

	c, err := coordinator.Open(ctx, coordinator.Config{
		Dir: filepath.Join(dir, "data"), Name: "shop",
		Resources: map[string]coordinator.Resource{"invoices": invoices, "labels": labels},
	})
	check(err)
	write := func(tx *coordinator.Tx, name string, to spool, text string) error {
		if text == "" {
			return errors.New("empty document")
		}
		branch, err := tx.Branch(name)
		if err != nil {
			return err
		}
		return os.WriteFile(to.path("work", branch), []byte(text), 0o600)
	}
	for _, address := range []string{"1 Main Street", ""} {
		err := c.Run(ctx, func(_ context.Context, tx *coordinator.Tx) error {
			return errors.Join(write(tx, "invoices", invoices, "$20"), write(tx, "labels", labels, address))
		})
		fmt.Println("committed:", err == nil, "aborted:", errors.Is(err, coordinator.ErrAborted))
	}
	check(c.Shutdown(ctx))

	files, err := fs.Glob(os.DirFS(dir), "*/*/tenet-*")
	check(err)
	for _, file := range files {
		fmt.Println(filepath.ToSlash(filepath.Dir(file)))
	}
	// Output:
	// committed: true aborted: false
	// committed: false aborted: true
	// invoices/published
	// labels/published
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
