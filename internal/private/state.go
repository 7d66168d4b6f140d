package private

// PrepareState checks and initializes the replicated.Value that a new application
// embeds, if it has one. Call it before the application's first command.
func PrepareState(app any) error {
	if value, ok := app.(interface{ PrepareState(Key) error }); ok {
		return value.PrepareState(Key{})
	}
	return nil
}
