#include "tracelib/preload/logs/data/other_build.h"

#include "tracelib/format/control/other_build.h"
#include "tracelib/preload/base/own_lookup.h"

#include <algorithm>
#include <cstdlib>
#include <dlfcn.h>
#include <fcntl.h>
#include <numeric>
#include <string_view>
#include <unistd.h>

namespace stopline::preload {

constinit LatestSites latestSites{};
constinit OtherBuild otherBuild{};

void LatestSites::note(const LoggedCall& call) {
    const std::uint64_t key = call.keyAt(0);
    m_entries[key % kEntries] = {key, call.site};
}

std::optional<Word> LatestSites::siteOf(const LoggedCall& call) const {
    const std::uint64_t key = call.keyAt(0);
    const Entry& entry = m_entries[key % kEntries];
    return entry.key == key ? std::optional(entry.site) : std::nullopt;
}

void OtherBuild::start() {
    char* text = std::getenv(trace::kOtherBuildVariable);
    m_on = text != nullptr;
    if (!m_on) {
        return;
    }
    if (!m_offsets.reserve(LoggedCall::kSiteOffsets) || !m_handles.reserve(std::strlen(text))) {
        kernel(SYS_exit_group, 1);
    }
    std::iota(m_offsets.data(), m_offsets.data() + LoggedCall::kSiteOffsets, std::uint16_t{0});
    for (char* end = nullptr; (end = std::strchr(text, '=')) != nullptr; text += *text == ',' ? 1 : 0) {
        char name[128] = {};
        std::string_view(text, end).copy(name, sizeof name - 1);
        const std::uint64_t offset = std::strtoull(end + 1, &text, 10);
        if (const Word own = toWord(ownSymbol(RTLD_DEFAULT, name)); own != 0) {
            m_handles[m_handleCount++] = {offset != 0 ? encodeHandleInProgram(offset)
                                                      : encodeHandle(toWord(ownSymbol(RTLD_NEXT, name))),
                                          own};
        }
    }
}

void OtherBuild::adoptSite(LoggedCall& call, const trace::CallRecord* record, std::uint64_t event) {
    const Word page = call.site - call.site % LoggedCall::kSiteOffsets;
    if (record == nullptr) {
        call.site = page + latestSites.siteOf(call).value_or(call.site) % LoggedCall::kSiteOffsets;
        return;
    }
    const std::optional<std::uint64_t> suspended = suspendedKeyOf(*record);
    if (record->function != call.spec->id && !suspended) {
        return;
    }
    const auto logged = static_cast<std::uint32_t>(suspended.value_or(record->arguments));
    const std::span offsets(m_offsets.data(), LoggedCall::kSiteOffsets);
    const auto found = std::ranges::find_if(
        offsets, [&](std::uint16_t one) { return static_cast<std::uint32_t>(call.keyAt(one)) == logged; });
    if (found != offsets.end()) {
        call.site = page + *found;
        std::rotate(offsets.begin(), found, found + 1);
        if (!suspended && record->event == event) {
            latestSites.note(call);
        }
    }
}

bool OtherBuild::fitsAnySite(const LoggedCall& call, std::uint64_t key) const {
    for (Word site = 0; m_on && site < LoggedCall::kSiteOffsets; ++site) {
        if (call.keyAt(site) == key) {
            return true;
        }
    }
    return false;
}

std::optional<Word> OtherBuild::handleFor(std::uint64_t encoded) {
    const std::span handles(m_handles.data(), m_handleCount);
    const auto found = std::ranges::find(handles, encoded, &Handle::logged);
    return found != handles.end() ? std::optional(found->own) : std::nullopt;
}

void OtherBuild::captureErrors() {
    const long file = kernel(SYS_memfd_create, "stopline-errors", 0);
    if (file != STDERR_FILENO) {
        kernel(SYS_dup3, file, STDERR_FILENO, 0);
        kernel(SYS_close, file);
    }
    kernel(SYS_fcntl, STDERR_FILENO, F_SETFL, O_APPEND);
}

[[gnu::noinline]] void OtherBuild::abortAfterReport() {
    char tail[1024];
    const long size = kernel(SYS_lseek, STDERR_FILENO, 0, SEEK_END);
    const long got =
        kernel(SYS_pread64, STDERR_FILENO, tail, sizeof tail, std::max(size - std::ssize(tail), 0L));
    if (got > 0 &&
        std::string_view(tail, tail + got).find("Fortran runtime error") != std::string_view::npos) {
        std::abort();
    }
}

} // namespace stopline::preload
