#include "replay/recording/save_records.h"

#include "replay/recording/recording_file.h"

#include <algorithm>

namespace stopline::replay {

std::string encodeSaveRecord(const SaveRecord& save) {
    FileFields fields{
        {"number", std::to_string(save.number)}, {"cause", save.cause}, {"nan", save.atNan ? "1" : "0"}};
    if (!save.remarks.empty()) {
        fields["remarks"] = save.remarks;
    }
    return encodeFileFields(fields);
}

SaveRecord decodeSaveRecord(std::string_view text) {
    const FileFields fields = decodeFileFields(text);
    return {.number = std::uint64_t(std::max<std::int64_t>(fileNumber(fields, "number", 0), 0)),
            .cause = fileField(fields, "cause"),
            .atNan = fileNumber(fields, "nan", 0) != 0,
            .remarks = fileField(fields, "remarks")};
}

} // namespace stopline::replay
