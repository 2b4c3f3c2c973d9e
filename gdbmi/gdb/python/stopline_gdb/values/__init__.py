"""Variables and arrays as the debugger shows them."""
