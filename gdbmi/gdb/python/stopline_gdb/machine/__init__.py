"""The processor, and ptrace."""
