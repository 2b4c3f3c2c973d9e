#include "replay/seeker/questions/path/source_places.h"

#include "gdbmi/base/process/proc_files.h"

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <sys/stat.h>

namespace stopline::path {

const seek::SourceStack& SourcePlaces::framesAt(Address code) {
    const auto [known, isNew] = m_frames.try_emplace(code);
    const seek::Function* function = isNew ? m_image.functionAt(code) : nullptr;
    if (const auto line =
            function != nullptr && function->isAuthors() ? m_image.files().lineAt(code) : std::nullopt) {
        const auto add = [&frames = known->second](const debuginfo::CodeLine& one) {
            if (one.line != 0 && one.file.find("/include/c++/") == std::string::npos &&
                !one.file.starts_with("/rustc/")) {
                frames.push_back(
                    {std::filesystem::path(one.file).lexically_normal(), one.line, one.function});
            }
        };
        std::for_each(line->callers.rbegin(), line->callers.rend(), add);
        add(*line);
    }
    return known->second;
}

seek::SourceStack SourcePlaces::framesOf(const seek::Stack& stack) {
    seek::SourceStack frames;
    for (auto frame = stack.rbegin(); frame != stack.rend(); ++frame) {
        std::ranges::copy(framesAt(frame->code), std::back_inserter(frames));
    }
    return frames;
}

std::vector<const seek::Function*> SourcePlaces::functions() const {
    const std::vector<Address>& statements = m_image.statements();
    std::vector<const seek::Function*> all;
    for (auto next = statements.begin(); next != statements.end();) {
        const seek::Function* function = m_image.functionAt(*next++);
        if (function != nullptr) {
            all.push_back(function);
            next = std::lower_bound(next, statements.end(), function->end);
        }
    }
    return all;
}

std::vector<const seek::Function*> SourcePlaces::functionsWith(const seek::LineRange& lines) const {
    std::vector<const seek::Function*> found = functions();
    std::erase_if(found, [&lines](const seek::Function* function) {
        return std::ranges::none_of(
            function->rows, [&lines](const seek::Row& row) { return lines.holds(*row.file, row.line); });
    });
    return found;
}

const seek::Function* SourcePlaces::hotPartOf(const seek::Function& function) const {
    const seek::Function* hot = function.hotPart != 0 ? m_image.functionAt(function.hotPart) : nullptr;
    return hot != nullptr ? hot : &function;
}

std::string SourcePlaces::ownerOf(const seek::LineRange& lines) {
    constexpr int kFurthest = 40;
    std::multimap<int, Address> rows; // by their distance
    for (const seek::Function* function : functions()) {
        for (const seek::Row& row : function->rows) {
            const int distance = std::max({lines.first - row.line, row.line - lines.last, 0});
            if (distance <= kFurthest && *row.file == lines.file) {
                rows.emplace(distance, row.address);
            }
        }
    }
    // In optimised code, a row can mark a statement of another function than that of its instruction.
    for (const auto& [distance, address] : rows) {
        for (const seek::SourceFrame& frame : framesAt(address)) {
            if (frame.file == lines.file &&
                std::max({lines.first - frame.line, frame.line - lines.last, 0}) == distance) {
                return frame.function;
            }
        }
    }
    return {};
}

seek::ProgramFiles SourcePlaces::files(int pid) const {
    std::set<const std::string*> sources;
    std::set<std::string> binaries{process::programLink(pid)};
    for (const seek::Function* function : functions()) {
        binaries.insert(m_image.files().fileAt(function->begin));
        for (const seek::Row& row : function->rows) {
            sources.insert(row.file);
        }
    }
    seek::ProgramFiles result;
    for (const std::string* source : sources) {
        if (source->find("/include/c++/") == std::string::npos) {
            result.sources.push_back(*source);
        }
    }
    for (const std::string& binary : binaries) {
        if (struct stat status{}; ::stat(binary.c_str(), &status) == 0) {
            result.builtAt = std::max<std::int64_t>(result.builtAt, status.st_mtime);
        }
    }
    return result;
}

} // namespace stopline::path
