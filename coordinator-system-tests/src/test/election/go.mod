module election

go 1.19

require coordinator v1.6.0

replace coordinator => ../../../../clients/go
