module switchovers

go 1.19

require coordinator v0.0.0

replace coordinator => ../../../../clients/go
