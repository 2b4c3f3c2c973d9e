// The requests of data_file_protocol.h for both kinds of files. They throw std::runtime_error.
#pragma once

#include "replay/analyses/comparison/data_files/variable.h"

namespace stopline::data_files {

[[nodiscard]] Answer compareVariables(const Request& request, const Variables& own);
[[nodiscard]] Answer findNanInVariables(const Variables& all);
[[nodiscard]] Answer readVariable(const Request& request, const Variables& all);

[[nodiscard]] Answer compareRaw(const Request& request);
[[nodiscard]] Answer findRawNan(const Request& request);
[[nodiscard]] Answer readRaw(const Request& request);

[[nodiscard]] Answer measureVariables(const Variables& all);

} // namespace stopline::data_files
