"""A fake Google Cloud; Tests/servers/gce starts it."""
