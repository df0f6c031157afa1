- name: default
  description: BIND on loopback
  attributes: {}
  ns_records: [{hostname: ns1.example.org., priority: 1}]
  nameservers: [{host: 127.0.0.1, port: 53}]
  targets:
    - type: bind9
      masters: [{host: 127.0.0.1, port: 5354}]
      options: {host: 127.0.0.1, port: 53, rndc_host: 127.0.0.1, rndc_port: 953, rndc_key_file: /state/bind/rndc.key}
