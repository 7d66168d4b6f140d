package coordinator_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/tenet-go/tenet/twopc/coordinator"
)

func ExampleOpen() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()

	invoices := spool(filepath.Join(dir, "invoices"))
	labels := spool(filepath.Join(dir, "labels"))
	for _, stage := range []string{"work", "prepared", "published"} {
		check(os.MkdirAll(invoices.path(stage, ""), 0o700))
		check(os.MkdirAll(labels.path(stage, ""), 0o700))
	}
	dataDir := filepath.Join(dir, "data")
	write := func(tx *coordinator.Tx, resource, text string) error {
		branch, err := tx.Branch(resource)
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(dir, resource, "work", branch), []byte(text), 0o600)
	}

	// Each resource can prepare, commit and abort its part of the work.
	resources := map[string]coordinator.Resource{
		"invoices": invoices,
		"labels":   labels,
	}
	c, err := coordinator.Open(ctx, coordinator.Config{
		Dir: dataDir, Name: "shop", Resources: resources,
	})
	if err != nil {
		log.Panic(err)
	}

	// Both take effect, or neither. write gets its branch from tx.Branch.
	err = c.Run(ctx, func(_ context.Context, tx *coordinator.Tx) error {
		if err := write(tx, "invoices", "$20"); err != nil {
			return err
		}
		return write(tx, "labels", "1 Main Street")
	})
	fmt.Println("committed:", err == nil)
	err = c.Shutdown(ctx)
	if err != nil {
		log.Panic(err)
	}
	// Output: committed: true
}
