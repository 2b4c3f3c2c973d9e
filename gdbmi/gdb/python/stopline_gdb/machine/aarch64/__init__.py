"""The port to AArch64."""
