package smt

import (
	"bufio"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"sync"

	"golang.org/x/sync/errgroup"
)

// Replay says how cvc5 replays a record.
type Replay struct {
	// Limit bounds each query.
	Limit int
	// Every is 1 for all queries, and n for a sample of every nth query.
	Every int
	// Dir keeps the answers to each script, unless it is "". A large proof takes
	// hours, and with them an interrupted replay continues where it stopped.
	Dir string
	// Version is that of cvc5. The answers of another version are not used.
	Version string
	// Progress gets the answers so far after each script, unless it is nil.
	Progress func(Opinion)
}

// script is the part of a record that one solver has written.
type script struct {
	text []byte
	// queries has the lines of the record at which its queries stand, and end
	// the line at which it ends.
	queries []int
	end     int
}

// AskCVC5 replays a record that was written through [WithRecord], on all
// processors. It returns an error if cvc5 reports one, or skips a query.
func AskCVC5(ctx context.Context, record io.Reader, r Replay) (Opinion, error) {
	var mu sync.Mutex
	var total Opinion
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(runtime.GOMAXPROCS(0))
	readErr := readScripts(record, r.Every, func(s script) {
		workers.Go(func() error {
			opinion, err := r.ask(ctx, s)
			if err != nil {
				return fmt.Errorf("cvc5, in the script that ends in line %d of the queries: %w", s.end, err)
			}
			mu.Lock()
			defer mu.Unlock()
			total.add(opinion)
			if r.Progress != nil {
				r.Progress(total)
			}
			return nil
		})
	})
	err := errors.Join(readErr, workers.Wait())
	return total, err
}

// readScripts leaves one query in every so many of a record, and passes each
// script that still has a query to found.
func readScripts(record io.Reader, every int, found func(script)) error {
	var s script
	seen := 0 // the queries so far, in the sample or not
	in := bufio.NewReader(record)
	for number := 1; ; number++ {
		line, err := in.ReadString('\n')
		if errors.Is(err, io.EOF) && line == "" && len(s.text) == 0 {
			return nil
		}
		if err != nil {
			return fmt.Errorf("the queries break off in line %d: %w", number, err)
		}
		switch line {
		case query + "\n":
			if seen%every == 0 {
				s.text = append(s.text, line...)
				s.queries = append(s.queries, number)
			}
			seen++
		case endScript + "\n":
			s.end = number
			if len(s.queries) > 0 {
				found(s)
			}
			s = script{}
		default:
			s.text = append(s.text, line...)
		}
	}
}

// ask returns cvc5's answers to a script.
func (r Replay) ask(ctx context.Context, s script) (Opinion, error) {
	flags := cvc5Flags(r.Limit)
	file := r.answersFile(s, flags)
	if opinion, ok := recall(file, s); ok {
		return opinion, nil
	}
	output, err := runCVC5(ctx, s.text, flags)
	if err != nil {
		return Opinion{}, err
	}
	opinion, err := opinionOf(output, s.queries)
	if err != nil || file == "" {
		return opinion, err
	}
	return opinion, os.WriteFile(file, output, 0o600)
}

// answersFile returns the file for the answers to a script, or "" if none are
// kept. Its name is a hash of all that the answers depend on.
func (r Replay) answersFile(s script, flags []string) string {
	if r.Dir == "" {
		return ""
	}
	key := fmt.Appendln(nil, r.Version, flags)
	key = append(key, s.text...)
	return filepath.Join(r.Dir, fmt.Sprintf("%x.answers", sha256.Sum256(key)))
}

// recall returns the saved answers to a script. If the file is missing or was
// cut short, cvc5 is simply asked again.
func recall(file string, s script) (Opinion, bool) {
	output, err := os.ReadFile(file)
	if err != nil {
		return Opinion{}, false
	}
	opinion, err := opinionOf(output, s.queries)
	opinion.Recalled = len(s.queries)
	return opinion, err == nil
}
