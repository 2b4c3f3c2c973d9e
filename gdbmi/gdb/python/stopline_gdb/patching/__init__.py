"""Conditions that run in the rank."""
