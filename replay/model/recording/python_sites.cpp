#include "replay/model/recording/python_sites.h"

#include "replay/model/recording/check_records.h"

namespace stopline::replay {

void addPythonSites(std::string_view values, PythonSites& sites) {
    forEachCheckRecord(QByteArray::fromRawData(values.data(), qsizetype(values.size())),
                       [&sites](const trace::CheckRecord& record) {
                           const std::size_t end = record.text.find('\0');
                           if (record.kind == trace::CheckRecord::Kind::Site &&
                               end != std::string_view::npos) {
                               sites[record.call.site] = {std::string(record.text.substr(0, end)),
                                                          std::int32_t(record.count & INT32_MAX),
                                                          std::string(record.text.substr(end + 1))};
                           }
                       });
}

} // namespace stopline::replay
