/** Makes R's next save keep writing until the file ~/finish exists, as if the workspace were huge. */
export const SLOW_SAVE = `trace(save, print = FALSE, quote(if (grepl("environmentTmp", file)) while (!file.exists("~/finish")) { cat(strrep("x", 1e6), file = file, append = TRUE); Sys.sleep(0.2) }))`
