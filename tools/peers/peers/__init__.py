"""Starts DotKV and its peers, loads them in turn, and reports the ratios.

command reads the options. rows plans the steps, runner carries them out on the clusters of systems, and saves a Turn
for each load. rounds decides which turns count, and report and plots show them. The package regions is a tool of its
own, which measures two regions of DotKV.
"""
