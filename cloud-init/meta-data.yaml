# cloud-init runs user-data once for each ID, so every join document has its own.
instance-id: "{{INSTANCE_ID}}"
local-hostname: "{{MACHINE}}"
