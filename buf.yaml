version: v2
modules:
  - path: proto
lint:
  use: [STANDARD]
  except:
    - SERVICE_SUFFIX
    - RPC_REQUEST_STANDARD_NAME
    - RPC_RESPONSE_STANDARD_NAME
    - RPC_REQUEST_RESPONSE_UNIQUE
    # proto/peerpb belongs to paxbank.v1 on the wire, but not in Go.
    - PACKAGE_DIRECTORY_MATCH
    - PACKAGE_SAME_DIRECTORY
    - PACKAGE_SAME_GO_PACKAGE
breaking:
  use: [WIRE_JSON]
