#pragma once

#include "monitor/index/index_folder.h"
#include "monitor/read/journal_guide.h"

/* Returns the guide that leads searches by the indexes in the folder, which it borrows. It only
 * reads them, and takes each as far as it has got. */
struct journal_guide index_guide_of(const struct index_folder *folder);
