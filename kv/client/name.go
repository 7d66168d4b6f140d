package client

import "github.com/tenet-go/tenet/kv"

// ApplicationName implements rsm.Named, so that a node rejects the data
// directory of another application.
func (*Service) ApplicationName() string { return "kv" }

// Recognizes implements rsm.Recognizer.
func (*Service) Recognizes(command string) bool {
	_, err := kv.DecodeCommand(command)
	return err == nil
}
