version: v2
modules:
  - path: src/main/proto
lint:
  use:
    - STANDARD
    - COMMENTS
  except:
    # People type these names into grpcurl: "ONE" and "FOUND", not "CONSISTENCY_ONE". See docs/internals/decisions.
    - ENUM_VALUE_PREFIX
breaking:
  use:
    - FILE
