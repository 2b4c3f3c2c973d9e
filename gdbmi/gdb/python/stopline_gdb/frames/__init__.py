"""Stack frames and their debug information."""
