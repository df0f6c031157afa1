greeting: hello
hasNotes: true
