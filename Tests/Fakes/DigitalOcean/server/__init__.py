"""A fake DigitalOcean; Tests/servers/digitalocean starts it. It shares web.py with the fake Google Cloud."""
