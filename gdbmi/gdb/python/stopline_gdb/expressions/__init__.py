"""The evaluation of the user's expressions."""
