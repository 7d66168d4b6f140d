package main

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/bft/group"
)

func newBFT() *cobra.Command {
	command := &cobra.Command{
		Use:   "bft",
		Args:  cobra.NoArgs,
		RunE:  func(command *cobra.Command, _ []string) error { return command.Help() },
		Short: "Create a Byzantine fault tolerant cluster, and verify proofs",
	}
	command.AddCommand(newBFTKeys(), newBFTInit(), &cobra.Command{
		Use:     "key FILE",
		Short:   "Create one private key, and print its public key for the membership file",
		Example: "  tenet bft key node.key",
		Args:    cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			public, file := newKeyFile(args[0])
			if err := createFiles([]newFile{file}); err != nil {
				return err
			}
			_, err := fmt.Fprintln(command.OutOrStdout(), base64.StdEncoding.EncodeToString(public))
			return err
		},
	}, &cobra.Command{
		Use:   "proof MEMBERS PROOF",
		Short: "Verify a proof that a node has signed conflicting votes",
		Long: `Proof verifies a proof of equivocation against a membership file. PROOF is the
hexadecimal text from a node's log. The exit code is 0 if it is valid, and 1 if not.`,
		Args: cobra.ExactArgs(2),
		RunE: verifyBFTProof,
	})
	return command
}

func newBFTInit() *cobra.Command {
	return &cobra.Command{
		Use:   "init DIR",
		Short: "Prepare the data directory of a node of a new cluster",
		Long: `A node does not start on an empty directory, because its volume may not be mounted. Run init once
for each node of a cluster with new keys, as the node's user. Never put it into a start-up script.`,
		Example: "  tenet bft init /var/lib/ledger",
		Args:    cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			existed, err := group.Init(group.Config{Dir: args[0]})
			if err != nil {
				return err
			}
			outcome := "is ready for the node's first start"
			if existed {
				outcome = "has a node's data, so nothing was changed"
			}
			_, err = fmt.Fprintln(command.OutOrStdout(), args[0], outcome)
			return err
		},
	}
}

func newBFTKeys() *cobra.Command {
	var dir string
	var clients int
	command := &cobra.Command{
		Use:   "keys ADDRESS...",
		Short: "Create the membership file and all private keys of a cluster",
		Long: `Keys creates members.json, node-1.key and so on for each address, and client-1.key
and so on. It takes 3f+1 addresses to tolerate f faulty nodes. No file is
overwritten. Move each key to its owner: whoever has f+1 node keys can forge results.`,
		Example: "  tenet bft keys --dir cluster 10.0.0.1:7001 10.0.0.2:7001 10.0.0.3:7001 10.0.0.4:7001",
		RunE: func(command *cobra.Command, addresses []string) error {
			if clients < 1 || clients > 1024 {
				return fmt.Errorf("--clients is %d, expected 1 to 1024", clients)
			}
			var m group.Membership
			var files []newFile
			create := func(role string, i int) ed25519.PublicKey {
				public, file := newKeyFile(filepath.Join(dir, fmt.Sprintf("%s-%d.key", role, i+1)))
				files = append(files, file)
				return public
			}
			for i, address := range addresses {
				m.Nodes = append(m.Nodes, group.Member{Address: address, Key: create("node", i)})
			}
			for i := range clients {
				m.Clients = append(m.Clients, create("client", i))
			}
			if err := m.Check(); err != nil {
				return err
			}
			text, _ := json.MarshalIndent(m, "", "\t") // it has only strings and bytes
			path := filepath.Join(dir, "members.json")
			if err := createFiles(append(files, newFile{path, append(text, '\n'), 0o644})); err != nil {
				return err
			}
			_, err := fmt.Fprintf(command.OutOrStdout(), "created %s and the private keys of %d nodes and %d clients; f = %d\n",
				path, len(m.Nodes), clients, (len(m.Nodes)-1)/3)
			return err
		},
	}
	command.Flags().StringVar(&dir, "dir", ".", "`directory` for the files")
	command.Flags().IntVar(&clients, "clients", 4, "number of client keys; none can be added later")
	return command
}

type newFile struct {
	path    string
	content []byte
	mode    os.FileMode
}

func newKeyFile(path string) (ed25519.PublicKey, newFile) {
	public, private, _ := ed25519.GenerateKey(nil) // crypto/rand never fails
	der, _ := x509.MarshalPKCS8PrivateKey(private) // it supports the type
	return public, newFile{path, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), 0o600}
}

// createFiles creates all files or, after an error, none. It overwrites nothing.
func createFiles(files []newFile) error {
	if len(files) == 0 {
		return nil
	}
	first := files[0]
	if err := os.MkdirAll(filepath.Dir(first.path), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(first.path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, first.mode)
	if errors.Is(err, os.ErrExist) {
		return fmt.Errorf("%s exists, and is not overwritten: choose another path", first.path)
	} else if err != nil {
		return err
	}
	_, err = f.Write(first.content)
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
		err = createFiles(files[1:])
	}
	if err != nil {
		return errors.Join(err, os.Remove(first.path))
	}
	return nil
}

func verifyBFTProof(command *cobra.Command, args []string) error {
	m, err := group.ReadMembership(args[0])
	if err != nil {
		return err
	}
	data, err := hex.DecodeString(args[1])
	if err != nil {
		return fmt.Errorf("the proof is not hexadecimal text: %w", err)
	}
	proof, err := m.VerifyProof(data)
	if err != nil {
		fmt.Fprintln(command.OutOrStdout(), "invalid:", err)
		return exitCode(exitViolated)
	}
	_, err = fmt.Fprintf(command.OutOrStdout(), "valid: node %d has signed conflicting votes in view %d\n", proof.Node, proof.View)
	return err
}
