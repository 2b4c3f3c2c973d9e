// Finds the numbers with which input files mark missing data.
#include "replay/causes/data_files/queries.h"
#include "replay/causes/data_files/raw_file.h"

#include <algorithm>
#include <array>
#include <cmath>

namespace stopline::data_files {

namespace {

bool isCommonFill(double value) {
    constexpr std::array kFills{
        -999.0, -999.9, -9999.0, -9999.9, -99999.0, -32767.0, 1e20, -1e34, 9.969209968386869e36};
    return isDefaultNan(value) || std::ranges::any_of(kFills, [value](double fill) {
               return value == fill || value == double(float(fill));
           });
}

} // namespace

Answer findFillInVariables(const Variables& all) {
    for (const auto& [name, one] : all) {
        for (std::uint64_t at = 0; one.type >= Element::Type::Float && at < one.length();) {
            const std::vector<double> values = one.readPiece(at);
            const auto fill = std::ranges::find_if(values, isCommonFill);
            at += std::uint64_t(fill - values.begin());
            if (fill != values.end()) {
                return {one.elementAt(at)};
            }
        }
    }
    return {};
}

Answer findRawFill(const Request& request) {
    RawFile file(request.path);
    Answer answer;
    file.forEachPiece(0, [&](const RawPiece& piece) {
        for (std::size_t at = 0; piece.type != Element::Type::None && at < piece.bytes.size();
             at += widthOf(piece.type)) {
            if (isCommonFill(realAt(piece.bytes, at, piece.type))) {
                answer.element = file.elementAt(piece.offset + at, piece.type);
                return false;
            }
        }
        return true;
    });
    return answer;
}

} // namespace stopline::data_files
