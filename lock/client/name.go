package client

import "github.com/tenet-go/tenet/lock"

// ApplicationName implements rsm.Named, so that a node rejects the data
// directory of another application.
func (*Service) ApplicationName() string { return "lock" }

// Recognizes implements rsm.Recognizer.
func (*Service) Recognizes(command string) bool {
	_, err := lock.DecodeCommand(command)
	return err == nil
}
