# Writes the tables in this folder whose names begin with "r-". Run it here, in a UTF-8 locale.
towns <- data.frame(
  town = c("Köln", "São Paulo", "The \"Big\" Apple, NY"),
  share = c(0.25, NA, 1234.5),
  row.names = c("a", "b b", "c")
)
write.csv(towns, "r-write-csv.csv")
write.csv2(towns, "r-write-csv2.csv", fileEncoding = "CP1252", eol = "\r\n")
write.table(towns, "r-write-table.txt")
write.table(towns, "r-write-table.tsv", sep = "\t")
write.table(towns, "r-utf-16.tsv", sep = "\t", col.names = NA, fileEncoding = "UTF-16LE")
