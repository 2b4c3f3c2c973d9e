#include "replay/debugger/job/launch/core_files.h"

#include "replay/protocol/host/foreign_ranks.h"
#include "replay/protocol/launcher_variables.h"

#include <QFile>

#include <algorithm>
#include <elf.h>

namespace stopline::replay {

namespace {

template <typename Header>
bool readCoreHeader(QFile& file, std::uint64_t offset, Header& header) {
    return file.seek(qint64(offset)) &&
           file.read(reinterpret_cast<char*>(&header), sizeof header) == qint64{sizeof header};
}

} // namespace

CorePlace readCorePlace(const QString& path) {
    // The initial environment is on the stack, which is near the end of a core file.
    constexpr qint64 kTailBytes = 16 << 20;
    QFile file(path);
    if (!file.open(QIODevice::ReadOnly) || !file.seek(std::max<qint64>(0, file.size() - kTailBytes))) {
        return {};
    }
    const QByteArray tail = file.readAll();
    const std::string_view entries(tail.constData(), std::size_t(tail.size()));
    return {.rank = agent::environmentNumber(entries, agent::kRankVariables),
            .worldSize = agent::environmentNumber(entries, agent::kSizeVariables)};
}

qint64 missingBytesOfCore(const QString& path) {
    QFile file(path);
    Elf64_Ehdr elf{};
    if (!file.open(QIODevice::ReadOnly) || !readCoreHeader(file, 0, elf)) {
        return 0;
    }
    std::uint64_t end = elf.e_phoff + std::uint64_t{elf.e_phnum} * sizeof(Elf64_Phdr);
    for (std::uint64_t number = 0; number < elf.e_phnum; ++number) {
        Elf64_Phdr segment{};
        if (!readCoreHeader(file, elf.e_phoff + number * sizeof segment, segment)) {
            break;
        }
        end = std::max(end, segment.p_filesz != 0 ? segment.p_offset + segment.p_filesz : 0);
    }
    return std::max<qint64>(0, qint64(end - std::uint64_t(file.size())));
}

} // namespace stopline::replay
