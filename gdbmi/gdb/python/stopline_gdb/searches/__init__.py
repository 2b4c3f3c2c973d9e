"""gdb's part in the searches of replays."""
