# Path, body and each header of a request that support/http_endpoint.py has noted, in a line of their own.
"\(.id) \(.attempt) " as $of
| {path, body: (.body | @json)} + .headers
| del(.host, .["user-agent"])
| to_entries[]
| $of + .key + ": " + .value
