"""Measures two regions of three nodes on one machine."""
